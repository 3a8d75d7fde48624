import { keyNames } from "../../text/keys.ts";
import { type PlainKey, rich, t } from "../../text/t.ts";
import { type Closable, Modal } from "../../ui/modal.tsx";

const IN_MESSAGES = "keys.inMessages";

const KEYS: readonly (readonly [keys: string, what: PlainKey, where?: "keys.inMessages"])[] = [
  ["Ctrl K", "keys.jump"],
  ["Ctrl Shift F", "keys.search"],
  ["Ctrl /", "keys.list"],
  ["Enter", "keys.send"],
  ["Shift Enter", "keys.newLine"],
  ["Ctrl B", "format.bold"],
  ["Ctrl I", "format.italic"],
  ["Ctrl Shift X", "format.strike"],
  ["↑", "keys.editLast"],
  ["↑ / ↓", "keys.messages", IN_MESSAGES],
  ["/", "room.searchHere", IN_MESSAGES],
  ["Escape", "keys.leave"],
  ["Alt ↑ / Alt ↓", "keys.neighbour"],
];

export function Shortcuts({ onClose }: Closable) {
  return (
    <Modal title={t("keys.title")} onClose={onClose}>
      <dl className="keys">
        {KEYS.map(([keys, what, where]) => (
          <div key={keys}>
            <dt>
              {where === undefined ? (
                <kbd>{keyNames(keys)}</kbd>
              ) : (
                rich(where, { keys: <kbd>{keys}</kbd> })
              )}
            </dt>
            <dd>{t(what)}</dd>
          </div>
        ))}
      </dl>
    </Modal>
  );
}
