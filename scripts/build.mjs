// Installs, checks the types, compiles and bundles. Each step does nothing when its result is up to date.
import { build, install } from './lib/runtime.mjs';

install();
await build();
