export interface Screen {
  print(text: string): void;
  /** Output is a terminal, so lines may be redrawn. */
  readonly live: boolean;
  readonly colour: boolean;
  readonly columns: number;
}

/** Erases the cursor's line on a live screen. */
export const clearLine = '\r\x1b[2K';
