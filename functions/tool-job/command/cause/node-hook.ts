/** Code that Node.js loads before the command's own. It uses only the syntax of Node.js 8. */
import { reportFile } from './report.ts';

/**
 * Reads PostgreSQL's protocol from each socket, after TLS and inside a WebSocket, so it needs to know no driver or tool:
 * https://www.postgresql.org/docs/current/protocol-message-formats.html. It changes no byte, and throws nothing.
 */
export const nodeHook = String.raw`
const fs = require('fs');
const { Socket } = require('net');
const file = __dirname + '/${reportFile}';
const quietly = (step) => { try { step(); } catch (_) {} };
const errors = [];
let sawSession = false;
let uncaught;

/** Cuts a stream into messages. sizeOf gives the size of the first, or of its header while that is incomplete. */
function splitter(sizeOf, take) {
  let chunks = [], size = 0, needed = 1;
  return (chunk) => {
    // A driver may use its buffer again.
    chunks.push(Buffer.from(chunk));
    size += chunk.length;
    if (size < needed) return;
    let rest = Buffer.concat(chunks);
    for (; rest.length >= (needed = sizeOf(rest)); rest = rest.subarray(needed)) take(rest.subarray(0, needed));
    chunks = [rest];
    size = rest.length;
  };
}

const messageSize = (data) => (data.length < 5 ? 5 : 1 + Math.max(4, data.readUInt32BE(1)));
const stringsOf = (message, most) => message.toString('utf8', 5, most).split('\0');
const isStartup = (data) => data.length > 8 && data.readInt32BE(0) <= data.length && data.readInt16BE(4) === 3 && data.includes('user\0');

function watchSession(startup) {
  const prepared = new Map();
  // The statement of each ReadyForQuery to come. The first answers the login.
  const awaited = [undefined];
  let current, failed, isLoggedIn = false;
  sawSession = true;
  const sent = splitter(messageSize, (message) => {
    const type = String.fromCharCode(message[0]);
    if (type === 'P') prepared.set(stringsOf(message, 256)[0], (current = stringsOf(message, 1e6)[1]));
    if (type === 'B') current = prepared.get(stringsOf(message, 256)[1]);
    if (type === 'Q') current = stringsOf(message, 1e6)[0];
    if (type === 'Q' || type === 'S') awaited.push(current);
  });
  const received = splitter(messageSize, (message) => {
    const type = String.fromCharCode(message[0]);
    if (type === 'Z') { awaited.shift(); isLoggedIn = true; }
    if (type === 'C' && stringsOf(message)[0] !== 'ROLLBACK') for (const one of errors) { one.isLast = one.isPrinted = false; }
    if (type !== 'E') return;
    const fields = {};
    for (const field of stringsOf(message)) fields[field[0]] = field.slice(1);
    const { C: sqlstate, M, D: detail, H: hint, t: table, c: column, n: constraint } = fields;
    const statement = awaited.length > 0 ? awaited[0] : current;
    // 25P02 only says that the session's previous error has aborted the transaction.
    if (sqlstate !== '25P02' || !failed) failed = { sqlstate, message: M, detail, hint, table, column, constraint, statement, atLogin: !isLoggedIn };
    errors.unshift({ error: failed, text: M, isLast: true });
    errors.splice(20);
  });
  sent(startup.subarray(startup.readInt32BE(0)));
  return { sent, received };
}

/** A stream is a session if it starts with a StartupMessage, possibly after an SSLRequest that was declined. */
function watchStream() {
  let inner;
  return {
    sent(data) {
      if (inner) return inner.sent(data);
      if (isStartup(data)) inner = watchSession(data);
      else if (/^upgrade: websocket/im.test(data.toString('latin1', 0, 4096))) inner = watchWebSocket();
      else if (data.length !== 8) inner = { sent() {}, received() {} };
    },
    received: (data) => inner && inner.received(data),
  };
}

/** https://www.rfc-editor.org/rfc/rfc6455#section-5.2 */
function watchWebSocket() {
  const inner = watchStream();
  const headerSize = (data) => 2 + ({ 126: 2, 127: 8 }[data[1] & 127] || 0) + (data[1] & 128 ? 4 : 0);
  const payloadSize = (data, short) => (short === 126 ? data.readUInt16BE(2) : short === 127 ? data.readUInt32BE(6) : short);
  const frameSize = (data) => headerSize(data) + (data.length < headerSize(data) ? 0 : payloadSize(data, data[1] & 127));
  const frames = (take) => splitter(frameSize, (frame) => {
    const start = headerSize(frame), payload = frame.subarray(start);
    const isPlainData = (frame[0] & 127) <= 2;
    if (isPlainData) take(frame[1] & 128 ? payload.map((byte, at) => byte ^ frame[start - 4 + (at % 4)]) : payload);
  });
  const framed = frames(inner.received);
  let response = Buffer.alloc(0);
  return {
    sent: frames(inner.sent),
    received(data) {
      if (!response) return framed(data);
      response = Buffer.concat([response, data]);
      const end = response.indexOf('\r\n\r\n');
      if (end < 0) return;
      framed(response.subarray(end + 4));
      response = undefined;
    },
  };
}

const streams = new WeakMap();
const { connect, push, write } = Socket.prototype;
const receive = (socket, data) => streams.has(socket) && Buffer.isBuffer(data) && quietly(() => streams.get(socket).received(data));

Socket.prototype.write = function (data, encoding) {
  quietly(() => {
    if (this.fd === 1 || this.fd === 2) return errors.forEach((one) => { one.isPrinted = one.isPrinted || data.includes(one.text); });
    if (!streams.has(this)) streams.set(this, watchStream());
    streams.get(this).sent(typeof data === 'string' ? Buffer.from(data, typeof encoding === 'string' ? encoding : 'utf8') : Buffer.from(data.buffer, data.byteOffset, data.byteLength));
  });
  return write.apply(this, arguments);
};

Socket.prototype.push = function (data) {
  receive(this, data);
  return push.apply(this, arguments);
};

// With the option onread, as in Postgres.js 4, the socket calls a function instead. It keeps that under a symbol.
Socket.prototype.connect = function (options) {
  quietly(() => {
    const { callback } = [].concat(options)[0].onread;
    const socket = this;
    for (const key of Object.getOwnPropertySymbols(this).filter((one) => callback && this[one] === callback))
      this[key] = function (size, buffer) {
        quietly(() => receive(socket, buffer.subarray(0, size)));
        return callback.apply(this, arguments);
      };
  });
  return connect.apply(this, arguments);
};

/** The error and those that it wraps. */
function chainOf(error) {
  const chain = new Set([error]);
  for (const one of chain) for (const key of ['cause', 'original']) if (one && one[key] && chain.size < 20) chain.add(one[key]);
  return [...chain].filter(Boolean);
}

function thrownError(chain) {
  const seen = errors.find(({ text }) => chain.some((one) => String(one.message || one).includes(text)));
  if (seen) return seen.error;
  // A driver that sends its statements over HTTP copies the server's fields.
  const one = chain.find(({ code, severity }) => severity && /^[0-9A-Z]{5}$/.test(code));
  return one && { sqlstate: one.code, message: one.message, detail: one.detail, hint: one.hint, table: one.table, column: one.column, constraint: one.constraint, statement: chain[0].query };
}

function finalError() {
  const printed = errors.find((one) => one.isPrinted);
  if (uncaught) {
    const error = thrownError(uncaught);
    const frames = uncaught.map(({ stack }) => stack).join('\n').match(/\/[^():\n]+(?=:\d+:\d+\)?$)/gm) || [];
    return error && { ...error, frames: frames.reverse(), isRaised: true };
  }
  const last = printed || errors.find((one) => one.isLast);
  return last && { ...last.error, isRaised: Boolean(printed) };
}

process.on('uncaughtExceptionMonitor', (error) => quietly(() => { uncaught = chainOf(error); }));
process.on('exit', (status) => quietly(() => {
  const error = status ? finalError() : undefined;
  if (status && (error || sawSession)) fs.writeFileSync(file, JSON.stringify({ status, error }), { flag: error ? 'w' : 'wx' });
}));
quietly(() => fs.unlinkSync(file));
`;
