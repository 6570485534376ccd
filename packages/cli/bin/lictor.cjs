// Runs the bundle, or the sources in a clone without one, under a Node that is new enough. The shell wrapper `bin/lictor` ends by running this
// file. It and the bundle's entry are CommonJS, because Node's loader of ES modules adds a twentieth to the time of a short command.
'use strict';

const { existsSync } = require('node:fs');
const { dirname, join, resolve } = require('node:path');
const { findPinnedNode, isNodeNewEnough, MINIMUM_VERSION } = require('./pinned-node.cjs');

const PARENT_POLL_MS = 250;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'];
const SOURCE_FLAGS = ['--conditions=lictor-source', '--disable-warning=ExperimentalWarning'];
const packageFolder = dirname(__dirname);
const bundle = join(packageFolder, 'dist', 'bundle', 'lictor.cjs');
const runsBundle = process.env.LICTOR_SOURCE !== '1' && existsSync(bundle);

if (process.env.npm_lifecycle_event === 'npx' && process.platform !== 'win32') endWithParent();

if (!runsBundle && !existsSync(join(packageFolder, 'node_modules'))) {
  end(`Lictor is not installed yet. Run this once, then try again:\n\n    cd '${resolve(packageFolder, '../..')}' && npm run prepare\n`);
} else if (!isNodeNewEnough()) {
  const pinned = process.env.LICTOR_NODE ? undefined : findPinnedNode(packageFolder);
  if (pinned !== undefined) runUnder(pinned);
  else
    end(
      `Lictor needs Node.js ${MINIMUM_VERSION} or newer, and this is ${process.version}.\n` +
        'Install a newer one, or give the path of one in LICTOR_NODE. npm brings one along for macOS, for Windows on x64 and for\n' +
        'Linux with glibc on x64 and arm64, unless it is told to omit optional dependencies.\n',
    );
} else if (runsBundle) {
  require(bundle);
} else if (process.execArgv.includes(SOURCE_FLAGS[0])) {
  void import('../src/main.ts');
} else {
  // Packages resolve to their sources only under a flag that must be there from the start.
  runUnder(process.execPath);
}

function runUnder(node) {
  const { spawn } = require('node:child_process');
  const child = spawn(node, [...(runsBundle ? [] : SOURCE_FLAGS), __filename, ...process.argv.slice(2)], { stdio: 'inherit' });
  for (const signal of SIGNALS) process.on(signal, () => child.kill(signal));
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code ?? 1);
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
}

/** Stops this process when its parent ends. npx sends signals only to an intermediate shell, which ends without passing them on. */
function endWithParent() {
  // The variable is removed, so that commands which this process starts do not also end with their parent.
  delete process.env.npm_lifecycle_event;
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
  }, PARENT_POLL_MS);
  timer.unref();
}

function end(message) {
  process.stderr.write(message);
  process.exitCode = 1;
}
