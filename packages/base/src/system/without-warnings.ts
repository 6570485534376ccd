/** Runs `act`, and hides the warning that Node gives for an experimental API, because an operator can do nothing about it. */
export function withoutWarnings<T>(act: () => T): T {
  const warn = Object.getOwnPropertyDescriptor(process, 'emitWarning');
  process.emitWarning = () => undefined;
  try {
    return act();
  } finally {
    if (warn !== undefined) Object.defineProperty(process, 'emitWarning', warn);
  }
}
