/** Environment variables for programs that are written in Go. */

/** For a tool. With one thread and no garbage collection until its heap is large, a short call costs about a quarter less. */
export const frugalGo = { GOGC: 'off', GOMEMLIMIT: '256MiB', GOMAXPROCS: '1' } as const;

/** For a server, whose live heap could reach such a limit. */
export const frugalGoServer = { GOGC: '400', GOMAXPROCS: '1' } as const;
