// Each of these tests waits for most of its time, so three of them run at once, whichever file they stand in; vitest runs files one after the other.
// Nothing is timed here.
import "./serial.ts";
import "./parallel/colours.ts";
import "./parallel/blocks.ts";
import "./parallel/changed-servers.ts";
import "./parallel/device.ts";
import "./parallel/everyday.ts";
import "./parallel/files.ts";
import "./parallel/governing.ts";
import "./parallel/hard-times.ts";
import "./parallel/keyboard.ts";
import "./parallel/locales.ts";
import "./parallel/names.ts";
import "./parallel/notifications.ts";
import "./parallel/reading.ts";
import "./parallel/search.ts";
import "./parallel/signing-out.ts";
import "./parallel/strangers.ts";
import "./parallel/threads.ts";
import "./parallel/typing.ts";
import "./parallel/went-wrong.ts";
import "./parallel/writing.ts";
