/** How a text names one of the team's own emoji, such as `:partyparrot:`. */
export const EMOJI_CODE = /(?<!\w)(:[\p{Ll}\p{Lo}\p{Lm}\p{M}\d_+-]{1,30}:)(?!\w)/gu;
