import { useSyncExternalStore } from "react";
import { useChat } from "../common/chat-context.ts";
import { isSameName, plainName } from "../common/format.ts";
import { lazyPart } from "../common/lazy.tsx";
import { useOpenDialog } from "../common/open-dialog.ts";

const Card = lazyPart(async () => (await import("../people/person-dialog.tsx")).PersonDialog);

/** The username comes first because it is unique. A display name could be anyone's. */
export function Author({ id, name, tabIndex }: { id: number; name: string; tabIndex: number }) {
  const { people } = useChat();
  const open = useOpenDialog();
  const displayName = useSyncExternalStore(people.subscribe, () => people.nameOf(id));
  const show = () => open(({ onClose }) => <Card accountId={id} name={name} onClose={onClose} />);
  return (
    <>
      <button type="button" className="author" tabIndex={tabIndex} onClick={show}>
        <bdi>{plainName(name)}</bdi>
      </button>
      {!isSameName(name, displayName) && (
        <small>
          <bdi>{plainName(displayName)}</bdi>
        </small>
      )}
    </>
  );
}
