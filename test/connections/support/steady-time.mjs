// Makes the timers of a proxy's process stand still while the machine stalls, as `SteadyClock` does in a test's own process. Otherwise a
// stall times out the dials that are in progress, and their applications get a connection that nothing uses.
const MAX_PAUSE_MS = 200;

const realNow = performance.now.bind(performance);
let seenMs = realNow();
let stalledMs = 0;

performance.now = () => {
  const nowMs = realNow();
  stalledMs += Math.max(0, nowMs - seenMs - MAX_PAUSE_MS);
  seenMs = nowMs;
  return nowMs - stalledMs;
};
setInterval(() => performance.now(), MAX_PAUSE_MS / 2).unref();
