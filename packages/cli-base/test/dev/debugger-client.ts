/** What an editor does over the inspector's protocol: it sets breakpoints through source maps, and reads variables. */

import { once } from 'node:events';
import { SourceMap } from 'node:module';
import { WebSocket } from 'ws';
import { until } from '@gaios/test-harness/sockets';
import type { ServerProcess } from '@gaios/test-harness/server-process';

export class DebuggerClient {
  /** The top frame of each stop. */
  readonly stops = [];
  readonly #scripts = [];
  readonly #socket: WebSocket;
  #lastId = 0;

  private constructor(url: string) {
    this.#socket = new WebSocket(url).on('error', () => {});
    this.#socket.on('message', (data: Buffer) => {
      const { id, method, params, result } = JSON.parse(data.toString());
      if (id !== undefined) this.#socket.emit(`answer ${id}`, result);
      if (method === 'Debugger.scriptParsed') this.#scripts.push(params);
      if (method === 'Debugger.paused') this.stops.push(params.callFrames[0]);
    });
  }

  /** To the port that the process or its child has announced last. */
  static async attach(process: ServerProcess): Promise<DebuggerClient> {
    const url = () => process.err.match(/(?<=Debugger listening on )\S+/g)?.at(-1);
    await until('the port of the debugger', () => url() !== undefined);
    const client = new DebuggerClient(url());
    await once(client.#socket, 'open');
    await client.post('Debugger.enable');
    return client;
  }

  async post(method: string, params = {}) {
    const id = ++this.#lastId;
    this.#socket.send(JSON.stringify({ id, method, params }));
    return (await once(this.#socket, `answer ${id}`))[0];
  }

  /** `line` counts from 0. */
  async setBreakpoint(fileUrl: string, line: number): Promise<void> {
    for (const { scriptId, url, sourceMapURL } of this.#scripts) {
      if (!url.startsWith('gaios-release') || !sourceMapURL) continue;
      const map = new SourceMap(JSON.parse(Buffer.from(sourceMapURL.split(',')[1], 'base64').toString()));
      const { scriptSource } = await this.post('Debugger.getScriptSource', { scriptId });
      const location = scriptSource
        .split('\n')
        .flatMap((text, lineNumber) =>
          Array.from(text, (_, columnNumber) => ({ scriptId, lineNumber, columnNumber })),
        )
        .find(({ lineNumber, columnNumber }) => {
          const entry = map.findEntry(lineNumber, columnNumber);
          return entry.originalSource === fileUrl && entry.originalLine === line;
        });
      await this.post('Debugger.setBreakpoint', { location });
    }
  }

  /** Waits for the stop with this number, from 1. */
  async valueAt(stop: number, expression: string): Promise<unknown> {
    await until(`stop ${stop}`, () => this.stops.length >= stop);
    const { callFrameId } = this.stops[stop - 1];
    const { result } = await this.post('Debugger.evaluateOnCallFrame', {
      callFrameId,
      expression,
      returnByValue: true,
    });
    return result.value ?? result.description;
  }
}
