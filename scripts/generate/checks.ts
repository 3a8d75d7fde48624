// What the contract must say about itself, beyond what buf demands. The reference is made from it.
import { ContractError } from "./buf.ts";
import { type Described, type Method, named, type ProtoFile } from "./contract.ts";

/** The services that outside programs call. */
const PUBLIC_SERVICES = ["Chat", "Cluster"];

/** Throws with all faults at once. */
export function checkContract(contract: readonly ProtoFile[]): void {
  const messages = contract.flatMap((file) => file.messages);
  const reasons = contract.flatMap((file) => file.reasons);
  const methods = contract
    .flatMap((file) => file.services)
    .filter(({ name }) => PUBLIC_SERVICES.includes(name))
    .flatMap((service) => service.methods)
    // It carries operations, and is none itself.
    .filter(({ name }) => name !== "Session");
  const listed = methods.flatMap(({ options }) => options?.errors ?? []);
  const events = messages.flatMap(({ events, comment }) =>
    events.map((event) => ({ ...event, comment: event.comment || comment })),
  );

  const faults = [
    ...faultsOf("request", [...new Set(methods.map(({ request }) => named(messages, request)))]),
    ...faultsOf("event", events),
    ...faultsOf("reason", reasons),
    ...faultsOf(
      "subject",
      contract.flatMap((file) => file.subjects),
    ),
    ...faultsOf(
      "limit",
      contract.flatMap((file) => file.limits),
    ),
    ...methods.filter(lacksOptions).map(({ name }) => `${name} needs a kind and an auth.`),
    ...listed
      .filter((reason) => !reasons.some(({ name }) => name === reason))
      .map((reason) => `An operation lists ${reason}, but no option (reason) declares it.`),
    ...reasons
      .filter(({ name, source }) => source === undefined && !listed.includes(name))
      .map(({ name }) => `No operation lists the reason ${name}, and it has no source.`),
  ];
  if (faults.length > 0) throw new ContractError(faults.join("\n"));
}

function faultsOf(what: string, parts: readonly Described[]): string[] {
  return parts.flatMap((part) => {
    if (named(parts, part.name) !== part) return [`The ${what} ${part.name} is declared twice.`];
    return part.comment === "" ? [`The ${what} ${part.name} needs a comment above it.`] : [];
  });
}

function lacksOptions({ options }: Method): boolean {
  return [options?.kind, options?.auth].some((one) => !one || one.endsWith("_UNSPECIFIED"));
}
