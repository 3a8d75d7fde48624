// Reads the descriptors of the .proto files, and joins each part with its comment and its options.
import { buf, ContractError } from "./buf.ts";

export interface Described {
  readonly name: string;
  /** The leading comment, with its line breaks; empty if there is none. */
  readonly comment: string;
}

export interface Field extends Described {
  readonly number: number;
  /** As in a .proto file: `uint64`, `Room`. */
  readonly type: string;
  readonly label: "" | "optional" | "repeated";
  /** The oneof that it belongs to. */
  readonly oneof: string | undefined;
}

/** `OperationOptions` of options.proto. */
export interface OperationOptions {
  readonly kind?: string;
  readonly auth?: string;
  readonly errors?: readonly string[];
}

export interface Limit extends Described {
  /** In bytes or milliseconds, if it was given in a larger unit. */
  readonly value: number;
}

/** `ReasonOptions` of options.proto. */
export interface Reason extends Described {
  readonly code: { readonly name: string; readonly number: number };
  readonly retry?: string;
  readonly source?: string;
}

export interface Message extends Described {
  readonly fields: readonly Field[];
  readonly operation: OperationOptions | undefined;
  readonly loggedAs: string | undefined;
  readonly events: readonly Described[];
}

export interface Enum extends Described {
  readonly values: readonly (Described & { readonly number: number })[];
}

export interface Method extends Described {
  readonly request: string;
  readonly response: string;
  readonly isStreaming: boolean;
  readonly options: OperationOptions | undefined;
}

export interface Service extends Described {
  readonly methods: readonly Method[];
}

/** Its name lacks the folder and the extension, and its comment is the one on `package`. */
export interface ProtoFile extends Described {
  readonly messages: readonly Message[];
  readonly enums: readonly Enum[];
  readonly services: readonly Service[];
  readonly limits: readonly Limit[];
  readonly reasons: readonly Reason[];
  readonly subjects: readonly Described[];
}

// biome-ignore lint/suspicious/noExplicitAny: it is buf's JSON of google/protobuf/descriptor.proto.
type Descriptor = any;

// A descriptor finds a comment by the numbers of the fields and the indexes that lead to it.
const IN_FILE = { package: 2, message: 4, enum: 5, service: 6, options: 8 };
const IN_MESSAGE = { field: 2, options: 7 };
const IN_ENUM = { value: 2 };
const IN_SERVICE = { method: 2 };

export const FOLDER = "proto/parley/v1";

/** The files of parley.v1: all of them, or the named ones, even if others don't compile. */
export function readContract(names: readonly string[] = []): readonly ProtoFile[] {
  const paths = names.flatMap((name) => ["--path", `${FOLDER}/${name}.proto`]);
  const image = JSON.parse(buf(["build", ...paths, "-o", "-#format=json"]));
  const files: Descriptor[] = image.file.filter((file: Descriptor) => file.package === "parley.v1");
  const options = named<Descriptor>(files, "parley/v1/options.proto");
  return files
    .filter((file) => file !== options)
    .map((file) => fileOf(file, options))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** `options` is the descriptor of options.proto. */
function fileOf(file: Descriptor, options: Descriptor): ProtoFile {
  const comments = new Map<string, string>();
  for (const { path = [], leadingComments } of file.sourceCodeInfo.location) {
    if (leadingComments) comments.set(path.join(), leadingComments.replace(/^ /gm, "").trim());
  }
  const commentAt = (path: number[]) => comments.get(path.join()) ?? "";

  /** Reads the items of the list that lies at `path`, and adds their names and comments. */
  function each<T>(
    list: Descriptor[] | undefined,
    path: number[],
    read: (item: Descriptor, path: number[]) => T,
  ): (Described & T)[] {
    return (list ?? []).map((item, index) => ({
      name: item.name ?? item,
      comment: commentAt([...path, index]),
      ...read(item, [...path, index]),
    }));
  }

  /** The same for the values of a repeated option. */
  function eachOption<T>(part: Descriptor, name: string, path: number[], read: Read<T>) {
    const { number } = named<Descriptor>(options.extension, name);
    return each(option(part, name), [...path, number], read);
  }

  const nothing = () => ({});
  return {
    name: file.name.replace(/.*\/|\.proto$/g, ""),
    comment: commentAt([IN_FILE.package]),
    messages: each(file.messageType, [IN_FILE.message], (message, path) => ({
      fields: each(message.field, [...path, IN_MESSAGE.field], (field) => fieldOf(field, message)),
      operation: option(message, "operation"),
      loggedAs: option(message, "logged_as"),
      events: eachOption(message, "event", [...path, IN_MESSAGE.options], nothing),
    })),
    enums: each(file.enumType, [IN_FILE.enum], ({ value }, path) => ({
      values: each(value, [...path, IN_ENUM.value], ({ number }) => ({ number })),
    })),
    services: each(file.service, [IN_FILE.service], ({ method }, path) => ({
      methods: each(method, [...path, IN_SERVICE.method], methodOf),
    })),
    limits: eachOption(file, "limit", [IN_FILE.options], limitOf),
    reasons: eachOption(file, "reason", [IN_FILE.options], (one) => reasonOf(one, options)),
    subjects: eachOption(file, "subject", [IN_FILE.options], nothing),
  };
}

type Read<T> = (item: Descriptor) => T;

const option = (part: Descriptor, name: string) => part.options?.[`[parley.v1.${name}]`];
const shortName = (typeName: string) => typeName.replace(".parley.v1.", "");

function fieldOf(field: Descriptor, message: Descriptor): Omit<Field, keyof Described> {
  const { number, type, typeName, label, proto3Optional, oneofIndex } = field;
  return {
    number,
    type: typeName ? shortName(typeName) : type.replace("TYPE_", "").toLowerCase(),
    label: proto3Optional ? "optional" : label === "LABEL_REPEATED" ? "repeated" : "",
    // A descriptor wraps each optional field in a oneof of its own.
    oneof: proto3Optional ? undefined : message.oneofDecl?.[oneofIndex]?.name,
  };
}

function methodOf(method: Descriptor): Omit<Method, keyof Described> {
  return {
    request: shortName(method.inputType),
    response: shortName(method.outputType),
    isStreaming: method.serverStreaming === true,
    options: option(method, "method"),
  };
}

function limitOf({ value = 0, kib = 0, mib = 0, days = 0 }: Descriptor): Pick<Limit, "value"> {
  return { value: Number(value) + kib * 2 ** 10 + mib * 2 ** 20 + days * 24 * 60 * 60 * 1000 };
}

function reasonOf(reason: Descriptor, options: Descriptor): Omit<Reason, keyof Described> {
  if (reason.code === undefined) throw new ContractError(`${reason.name} needs a code.`);
  const { enumType } = named<Descriptor>(options.messageType, "ReasonOptions");
  const { number } = named<Descriptor>(named<Descriptor>(enumType, "Code").value, reason.code);
  return { ...reason, code: { name: reason.code.replace("CODE_", ""), number } };
}

/** The part with this name, which the contract is known to have. */
export function named<T extends Described>(parts: readonly T[], name: string): T {
  const part = parts.find((one) => one.name === name);
  if (part === undefined) throw new Error(`the contract has no ${name}`);
  return part;
}

/** Every method of a service that has options, which makes it an operation. */
export function operationsOf(contract: readonly ProtoFile[], service: string): readonly Method[] {
  const services = contract.flatMap((file) => file.services);
  return named(services, service).methods.filter(({ options }) => options !== undefined);
}

/** `saveMessage`, from `SaveMessage` or `save_message`. */
export const camelCase = (name: string): string =>
  name.replace(/^./, (first) => first.toLowerCase()).replace(/_(.)/g, (_, at) => at.toUpperCase());

/** `save_message`, from `SaveMessage`. */
export const snakeCase = (name: string): string => name.replace(/\B[A-Z]/g, "_$&").toLowerCase();
