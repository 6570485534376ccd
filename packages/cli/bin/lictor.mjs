// Where there is no POSIX shell, users run this file themselves: `node bin/lictor.mjs agent -dev`.
import './lictor.cjs';
