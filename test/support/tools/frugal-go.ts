/** Variables for tools that are written in Go. With less garbage collection and one thread, a short call costs about a quarter less. */
export const frugalGo = { GOGC: '400', GOMAXPROCS: '1' } as const;
