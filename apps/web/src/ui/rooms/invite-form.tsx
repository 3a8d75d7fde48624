import { useId, useState } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { Field, Form } from "../common/form.tsx";
import { talkName } from "../common/format.ts";
import { PrimaryButton } from "../common/parts.tsx";
import { usePeopleNamed } from "../people/find-people.ts";
import type { RoomPartProps } from "./members-dialog.tsx";

export function InviteForm({ room, run }: RoomPartProps) {
  const { client, accountId } = useChat();
  const [name, setName] = useState("");
  const { people } = usePeopleNamed(name);
  const listId = useId();
  const username = name.trim();
  const invite = async () => {
    await client.call("inviteMember", { roomId: room.id, username });
    setName("");
  };
  const submit = () => username !== "" && run(invite, t("members.isIn", { name: username }));
  return (
    <Form className="line" onSubmit={submit}>
      <Field
        label={t("members.invite")}
        list={listId}
        value={name}
        onChange={(event) => setName(event.target.value)}
        autoCapitalize="none"
        data-first-focus
      />
      <datalist id={listId}>
        {people.map((person) => (
          <option key={person.id} value={person.username}>
            {talkName(person, accountId)}
          </option>
        ))}
      </datalist>
      <PrimaryButton type="submit" label={t("members.inviteButton")} />
    </Form>
  );
}
