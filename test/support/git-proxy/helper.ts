/** Runs git for a test process, and exits when that process does. Asynchronous calls come over IPC, and blocking ones on standard input. */
import { execFile, execFileSync } from 'node:child_process';
import { type Answer, type Call, failureOf, readMessage, writeMessage } from './protocol.ts';

if (process.send) process.on('message', answerAsync);
else for (let call = readMessage<Call>(0); call; call = readMessage<Call>(0)) writeMessage(1, answerSync(call));

function answerAsync({ id, program, args, options }: Call & { readonly id: number }): void {
  const send = (answer: Answer): unknown => process.connected && process.send?.({ id, ...answer });
  try {
    const child = execFile(program, args, options, (error, stdout, stderr) =>
      send({ failure: failureOf(error), stdout, stderr }),
    );
    child.stdin?.on('error', () => undefined).end(options.input);
  } catch (error) {
    send({ failure: failureOf(error as Error), stdout: '', stderr: '' });
  }
}

function answerSync({ program, args, options }: Call): Answer {
  try {
    return { failure: null, stdout: execFileSync(program, args, options) };
  } catch (error) {
    return { failure: failureOf(error as Error) };
  }
}
