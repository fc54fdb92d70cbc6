/** The page of the console (docs/operating.md). `pnpm console` bundles it into packages/operations. */

import { render } from 'preact';
import { App } from './app.tsx';

render(<App />, document.body);
