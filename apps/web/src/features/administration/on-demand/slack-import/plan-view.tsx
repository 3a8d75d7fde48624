// The plan of an import, in which the owner says who is who, and which room gets a taken name.
import { RoomVisibility } from "@parley/client/browser";
import type { Plan, PlannedPerson, PlannedRoom } from "@parley/slack/import";
import { useState } from "react";
import { Choice, Switch } from "../../../../ui/form.tsx";
import { folded, plainName } from "../../../../ui/format.ts";
import { Alert, Button, PrimaryButton } from "../../../../ui/parts.tsx";
import { SearchTable, useRows } from "../table.tsx";
import type { Move, MoveState } from "./move.ts";
import { t } from "./texts.ts";

const { ROOM_VISIBILITY_PRIVATE: PRIVATE, ROOM_VISIBILITY_DIRECT: DIRECT } = RoomVisibility;
const PERSON_TEXTS = {
  new: "move.why.new",
  imported: "move.why.imported",
  email: "move.why.email",
  username: "move.why.username",
  map: "move.why.map",
} as const;
const ROOM_TEXTS = {
  new: "move.room.new",
  imported: "move.room.imported",
  merge: "move.room.merge",
  "rename-existing": "move.room.renameExisting",
  "rename-imported": "move.room.renameImported",
} as const;

interface PlanProps {
  readonly move: Move;
  readonly plan: Plan;
}

export function PlanView({
  move,
  plan,
  isStale,
  problem,
}: PlanProps & Pick<MoveState, "isStale" | "problem">) {
  const [keepMembers, setKeepMembers] = useState(false);
  const { length: count } = plan.problems;
  const isLater = plan.rooms.some(
    ({ why, visibility }) => why === "imported" && visibility === PRIVATE,
  );
  return (
    <>
      <People move={move} plan={plan} />
      <Rooms move={move} plan={plan} />
      {isLater && (
        <Switch
          label={t("move.keepMembers")}
          hint={t("move.keepMembersHint")}
          checked={keepMembers}
          onChange={({ target }) => setKeepMembers(target.checked)}
        />
      )}
      <Alert text={problem || (count > 0 ? t("move.problems", { count }) : "")} />
      <div className="row-buttons">
        {isStale && problem !== "" ? (
          <PrimaryButton label={t("app.tryAgain")} onClick={() => move.replan()} />
        ) : (
          <PrimaryButton
            label={t("move.start")}
            disabled={isStale || count > 0}
            onClick={() => move.run(keepMembers)}
          />
        )}
        <Button label={t("app.cancel")} onClick={() => move.reset()} />
      </div>
    </>
  );
}

/** Pages of a list that is in memory. Only a search loads it anew, so that no row jumps. */
function useListed<Row>(all: readonly Row[], textOf: (row: Row) => string) {
  return useRows<Row>(async ({ text, pageToken, pageSize }) => {
    const found = all.filter((row) => folded(textOf(row)).includes(folded(text)));
    const end = Number(pageToken) + pageSize;
    return [found.slice(Number(pageToken), end), end < found.length ? `${end}` : ""];
  });
}

function People({ move, plan }: PlanProps) {
  // Those who get an existing account come first.
  const sorted = plan.people.toSorted((x, y) => Number(!x.accountId) - Number(!y.accountId));
  const list = useListed(sorted, ({ slackName, email }) => `${slackName}/${email}`);
  const latest = new Map(plan.people.map((one) => [one.id, one]));
  const field = ({ id, slackName: name, why }: PlannedPerson, kind: "account" | "email") => (
    <input
      aria-label={t(kind === "account" ? "move.accountOf" : "move.emailOf", { name })}
      defaultValue={move.rows.get(id)?.[kind]}
      disabled={kind === "account" && why === "imported"}
      autoComplete="off"
      autoCapitalize="none"
      spellCheck={false}
      onBlur={({ target }) => move.edit(id, kind, target.value)}
      onKeyDown={({ key, currentTarget }) =>
        key === "Enter" && move.edit(id, kind, currentTarget.value)
      }
    />
  );
  const outcome = (listed: PlannedPerson) => {
    const { id, why, username } = latest.get(listed.id) ?? listed;
    const problem = plan.problems.find(({ slackId }) => slackId === id);
    if (problem) return <Alert as="small" text={problem.message} />;
    return t(PERSON_TEXTS[why], { name: username });
  };
  return (
    <>
      <h3>{t("move.people")}</h3>
      <p className="soft">{t("move.peopleHint")}</p>
      <SearchTable
        list={list}
        searchLabel={t("move.findPeople")}
        keyOf={({ id }) => id}
        columns={[
          { title: t("move.inSlack"), cell: ({ slackName }) => <bdi>{plainName(slackName)}</bdi> },
          { title: t("move.account"), cell: (one) => field(one, "account") },
          { title: t("move.email"), cell: (one) => field(one, "email") },
          { title: t("move.plan"), cell: outcome },
        ]}
      />
    </>
  );
}

function Rooms({ move, plan }: PlanProps) {
  const named = plan.rooms.filter(({ visibility }) => visibility !== DIRECT);
  // Those that need a choice come first.
  const sorted = named.toSorted((x, y) => Number(!x.taken) - Number(!y.taken));
  const list = useListed(sorted, ({ name }) => name);
  const outcome = (listed: PlannedRoom) => {
    const { name, why, taken } = named.find(({ key }) => key === listed.key) ?? listed;
    if (taken === undefined || why === "new" || why === "imported") return t(ROOM_TEXTS[why]);
    return (
      <Choice
        label={t("move.taken", { name: `#${plainName(name)}`, count: taken.messages })}
        value={why}
        options={taken.choices.map((one) => [one, t(ROOM_TEXTS[one])] as const)}
        onChange={(choice) => move.choose(name, choice)}
      />
    );
  };
  const count = plan.rooms.length - named.length;
  return (
    <>
      <h3>{t("move.rooms")}</h3>
      <SearchTable
        list={list}
        searchLabel={t("move.findRooms")}
        keyOf={({ key }) => key}
        columns={[
          { title: t("move.inSlack"), cell: ({ name }) => <bdi>#{plainName(name)}</bdi> },
          { title: t("move.plan"), cell: outcome },
        ]}
      />
      {count > 0 && <p className="soft">{t("move.conversations", { count })}</p>}
    </>
  );
}
