/** Lets the command import modules that are written in TypeScript. */

/**
 * Takes effect for the whole process, and only if one of `args` names such a file. Newer versions of Node.js strip types
 * themselves, but refuse enums, and imports of `./a.js` that mean `a.ts`. With tsx, a module loads alike on all of them.
 */
export const enableTypeScript = async (args: readonly string[]): Promise<void> => {
  if (!args.some((arg) => /\.[cm]?ts$/.test(arg))) return;
  const [esm, cjs] = await Promise.all([import('tsx/esm/api'), import('tsx/cjs/api')]);
  esm.register();
  cjs.register();
};
