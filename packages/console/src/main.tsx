/** The page of the console (docs/console.md). `pnpm console` bundles it into packages/node. */

import { render } from 'preact';
import { App } from './app.tsx';

render(<App />, document.body);
