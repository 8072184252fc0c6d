export interface Screen {
  print(text: string): void;
  /** Output is a terminal, so lines may be redrawn. */
  readonly live: boolean;
  readonly colour: boolean;
  readonly columns: number;
}
