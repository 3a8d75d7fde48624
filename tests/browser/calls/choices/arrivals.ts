// Reports what arrives in a page, from the browser's own statistics of received RTP.

/** What came over one connection that is up, between two looks at it. */
export interface Arrival {
  /** The sender's IP address. */
  readonly address: string;
  readonly madeAtMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly audioEnergy: number;
  readonly framesDecoded: number;
  /** The newest picture so far was taken no later than this. */
  readonly takenAtMs: number | undefined;
  /** Whether `takenAtMs` is of a new picture. That can show one look after it was decoded. */
  readonly hasNewPicture: boolean;
}

declare global {
  function reportArrival(arrival: Arrival): Promise<void>;
}

/** It runs in the page, before the app. The test provides `reportArrival`. */
export function watchArrivals(): void {
  const LOOK_AGAIN_MS = 200;
  const VIDEO_TICKS_PER_MS = 90;

  /** The newest picture of each stream. */
  type Pictures = Map<number, { readonly ticks: number; readonly takenAtMs: number }>;

  /** Dates pictures by the sender's clock, from the one that came fastest. True if any is new. */
  function notePictures(rtc: RTCPeerConnection, pictures: Pictures): boolean {
    const fresh = rtc
      .getReceivers()
      .filter(({ track }) => track.kind === "video")
      .flatMap((receiver) => receiver.getSynchronizationSources())
      .filter(({ source, rtpTimestamp }) => pictures.get(source)?.ticks !== rtpTimestamp);
    for (const { source, rtpTimestamp: ticks, timestamp: cameAtMs } of fresh) {
      const last = pictures.get(source) ?? { ticks, takenAtMs: cameAtMs };
      // The ticks wrap around at 32 bits.
      const laterMs = ((ticks - last.ticks) >>> 0) / VIDEO_TICKS_PER_MS;
      pictures.set(source, { ticks, takenAtMs: Math.min(cameAtMs, last.takenAtMs + laterMs) });
    }
    return fresh.length > 0;
  }

  async function watch(rtc: RTCPeerConnection): Promise<void> {
    const madeAtMs = Date.now();
    const pictures: Pictures = new Map();
    let last = { atMs: madeAtMs, energy: 0, frames: 0 };
    while (rtc.signalingState !== "closed") {
      await new Promise((resolve) => setTimeout(resolve, LOOK_AGAIN_MS));
      // Media can come before the sender's candidates. It then counts for the first look.
      const address = /^a=candidate:.* ([\d.]+) \d+ typ host/m.exec(
        rtc.remoteDescription?.sdp ?? "",
      )?.[1];
      if (address === undefined) continue;
      const atMs = Date.now();
      const all = [...(await rtc.getStats()).values()];
      const inbound = all.filter(({ type }) => type === "inbound-rtp");
      const sum = (key: string): number => inbound.reduce((total, it) => total + (it[key] ?? 0), 0);
      const now = { atMs, energy: sum("totalAudioEnergy"), frames: sum("framesDecoded") };
      const audioEnergy = now.energy - last.energy;
      const framesDecoded = now.frames - last.frames;
      const hasNewPicture = notePictures(rtc, pictures);
      const hasMedia = audioEnergy > 0 || framesDecoded > 0 || hasNewPicture;
      if (rtc.connectionState === "connected" || hasMedia) {
        const taken = [...pictures.values()].map(({ takenAtMs }) => takenAtMs);
        const takenAtMs = taken.length > 0 ? Math.max(...taken) : undefined;
        const times = { madeAtMs, fromMs: last.atMs, toMs: Date.now() };
        const video = { framesDecoded, takenAtMs, hasNewPicture };
        void reportArrival({ address, ...times, audioEnergy, ...video });
      }
      last = now;
    }
  }

  window.RTCPeerConnection = class extends window.RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      void watch(this);
    }
  };
}
