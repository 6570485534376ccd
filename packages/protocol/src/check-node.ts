// An entry point that cannot work on an old Node imports this module first, so that it runs before any code that would fail there.
// It imports nothing and keeps to syntax that old releases know.

const SUPPORTED = { major: 24, minor: 17 };
/** Releases before this one lack functions that Lictor calls. Later unsupported ones have them, and known vulnerabilities in TLS. */
const FIRST_WORKING_MAJOR = 22;

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < SUPPORTED.major || (major === SUPPORTED.major && minor < SUPPORTED.minor)) {
  const message = `Lictor needs Node.js ${SUPPORTED.major}.${SUPPORTED.minor} or newer, and this is ${process.versions.node}.`;
  if (major < FIRST_WORKING_MAJOR) throw new Error(`${message} The HTTP client of @lictor/sdk also runs on Node.js 20.`);
  process.emitWarning(message, 'LictorWarning');
}
