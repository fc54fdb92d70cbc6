/** Ends the process on Windows. The scripts of package.json run it first, since cmd.exe would fail at their `exec`. */
if (process.platform === 'win32') {
  console.error('Gaios does not run on Windows, which cannot sync a folder to disk: use WSL.');
  process.exit(1);
}
