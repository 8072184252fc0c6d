// Node.js 22.18 is the first version that runs TypeScript directly. On Linux (x64, arm64), npm installs Node.js 26 with this package.
const [major, minor] = process.versions.node.split('.').map(Number);
if (major < 22 || (major === 22 && minor < 18)) {
  console.error(
    `Lockkeeper needs Node.js 22.18 or newer, and this is ${process.versions.node} (${process.execPath}). Install a newer one from https://nodejs.org, then run the command again.`,
  );
  process.exit(1);
}
