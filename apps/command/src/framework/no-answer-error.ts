/** A server that was asked did not answer. */
export class NoAnswerError extends Error {
  /** The server may just be busy, so a retry can help. */
  readonly isLate: boolean;

  constructor(message: string, isLate = false) {
    super(message);
    this.isLate = isLate;
  }
}
