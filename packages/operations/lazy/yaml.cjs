// CommonJS, because only a plain `require` both loads synchronously at the first use, and is followed by bundlers.
exports.yaml = () => require('yaml');
