// What a client does with the node beside it, whether that is Parley or etcd.

export const PARLEY_PORT = 7400;
export const ETCD_PORT = 2379;

export interface Place {
  readonly host: string;
  readonly dataDir: string;
  /** The `parley` command whose checkout has the SDK. Undefined for etcd. */
  readonly program: string | undefined;
}

export interface NodeStatus {
  readonly id: string;
  readonly isLeader: boolean;
  readonly term: number;
  /** It has a leader, has caught up, and votes. */
  readonly isReady: boolean;
}

export interface SignIn {
  readonly token: string;
  readonly revision: number;
  readonly roomId: number;
}

export interface Driver {
  send(text: string): Promise<unknown>;
  status(): Promise<NodeStatus>;
  /** Asked of the leader. */
  transferLeadership(toId: string): Promise<unknown>;
}

/** What only Parley has. */
export interface ChatDriver extends Driver {
  register(setupToken: string): Promise<SignIn>;
  signIn(signIn: SignIn): Promise<void>;
  isAtOwnNode(): Promise<boolean>;
  /** Uploads the largest file, but for no longer than this. Returns the bytes a second. */
  upload(durationMsMax: number): Promise<number>;
}
