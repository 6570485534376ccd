// The tests outside this package import these.
export { createAgentFlags } from '../commands/agent/flags.ts';
export { dataplaneFlags } from '../commands/dataplane/flags.ts';
export { readSettings } from '../commands/dataplane/settings.ts';
export { parseFlags } from '../framework/flags.ts';
export { clientFlags } from '../framework/http-flags.ts';
export { findCommand } from '../framework/table.ts';
export { ChunkLoader } from '../loader/chunk-loader.ts';
export { columnize } from '../text/columns.ts';
export { type LiveAgent, startLiveAgent } from './live-agent.ts';
export { run, type RunOptions, type RunResult } from './run.ts';
