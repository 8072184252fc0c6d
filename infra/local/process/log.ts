/** Receives emulator diagnostics, such as failed batches and function timeouts. */
export type LocalLog = (message: string, error?: unknown) => void;
