import { computed, signal } from '@preact/signals';
import {
  clamp,
  getViewportForBounds,
  PanOnScrollMode,
  type PanZoomInstance,
  type PanZoomUpdateOptions,
  type Rect,
  type Viewport,
  XYPanZoom,
} from '@xyflow/system';
import { parameter, setParameters } from '../../api/location.ts';
import { formatView, MAX_FITTED_ZOOM, MAX_ZOOM, MIN_ZOOM, parseView, type RevealTarget, viewportShowing } from './viewport.ts';

/** Below the first zoom only trouble is legible. From the second on, all edges show their figures. */
const DETAIL_ZOOMS = { far: 0.6, near: 1.3 };
const GLIDE_MS = 200;
/** Browsers limit how often a page may change its address. */
const SAVE_DELAY_MS = 200;

const GESTURES: Omit<PanZoomUpdateOptions, 'onTransformChange'> = {
  lib: 'lictor',
  noWheelClassName: 'no-wheel',
  noPanClassName: 'no-pan',
  preventScrolling: true,
  panOnDrag: true,
  paneDragThreshold: 4,
  panOnScroll: false,
  panOnScrollMode: PanOnScrollMode.Free,
  panOnScrollSpeed: 1,
  zoomOnScroll: true,
  zoomOnPinch: true,
  zoomOnDoubleClick: false,
  zoomActivationKeyPressed: false,
  userSelectionActive: false,
  connectionInProgress: false,
};

/** The elements of a drawing. Panning moves one that the browser keeps as a picture, so that nothing is painted again. */
interface Stage {
  readonly frame: HTMLElement;
  readonly panned: HTMLElement;
  readonly zoomed: HTMLElement;
}

/** Which part of the drawing is in view. Once the user has moved it, the parameter `view` of the address follows it. */
export class Camera {
  readonly #zoom = signal(1);
  readonly detail = computed(() =>
    this.#zoom.value < DETAIL_ZOOMS.far ? 'far' : this.#zoom.value < DETAIL_ZOOMS.near ? 'normal' : 'near',
  );
  /** Whether a gesture is under way. */
  isMoving = false;
  #attached: { readonly frame: HTMLElement; readonly panZoom: PanZoomInstance } | undefined;
  /** The value of `view` that the address has or will have shortly. */
  #view = '';
  #saving: number | undefined;

  /** Whether the user has chosen the view. Otherwise the drawing is fitted into its frame. */
  get isManual(): boolean {
    return this.#view !== '';
  }

  /** @returns the function that detaches it */
  attach({ frame, panned, zoomed }: Stage): () => void {
    const panZoom = XYPanZoom({
      domNode: frame,
      minZoom: MIN_ZOOM,
      maxZoom: MAX_ZOOM,
      viewport: { x: 0, y: 0, zoom: 1 },
      translateExtent: [
        [-Infinity, -Infinity],
        [Infinity, Infinity],
      ],
      onDraggingChange: () => {},
      onPanZoomStart: () => (this.isMoving = true),
      onPanZoom: (gesture, viewport) => gesture && this.#save(viewport),
      onPanZoomEnd: () => (this.isMoving = false),
    });
    panZoom.update({
      ...GESTURES,
      onTransformChange: ([x, y, zoom]) => {
        // Text between two pixels is blurred.
        panned.style.translate = `${Math.round(x)}px ${Math.round(y)}px`;
        zoomed.style.scale = String(zoom);
        // A change of the variable styles all elements again, so it follows in steps.
        zoomed.style.setProperty('--zoom', String(2 ** (Math.ceil(3 * Math.log2(zoom)) / 3)));
        this.#zoom.value = zoom;
      },
    });
    this.#attached = { frame, panZoom };
    return () => {
      clearTimeout(this.#saving);
      panZoom.destroy();
      [this.#attached, this.#view, this.isMoving] = [undefined, '', false];
    };
  }

  /** Takes the view from the address. @returns whether that has changed it */
  follow(view: string): boolean {
    const viewport = parseView(view);
    const valid = viewport === undefined ? '' : view;
    if (valid === this.#view) return false;
    clearTimeout(this.#saving);
    this.#view = valid;
    if (viewport !== undefined) this.#move(viewport);
    return true;
  }

  fit(bounds: Rect): void {
    if (this.#attached === undefined) return;
    const { clientWidth, clientHeight } = this.#attached.frame;
    this.#move(getViewportForBounds(bounds, clientWidth, clientHeight, MIN_ZOOM, MAX_FITTED_ZOOM, '14px'));
    this.follow('');
    if (parameter('view') !== '') setParameters({ view: '' });
  }

  /** Brings the subject into view with the least movement, and its context too when that stays legible. */
  reveal(target: RevealTarget): void {
    if (this.#attached === undefined) return;
    const { frame, panZoom } = this.#attached;
    const viewport = viewportShowing(panZoom.getViewport(), { width: frame.clientWidth, height: frame.clientHeight }, target);
    this.#move(viewport, matchMedia('(prefers-reduced-motion)').matches ? 0 : GLIDE_MS);
    if (this.isManual) this.#save(viewport);
  }

  /** Moves the view by pixels of the screen, and zooms around its centre. */
  nudge({ dx = 0, dy = 0, factor = 1 }): void {
    if (this.#attached === undefined) return;
    const { frame, panZoom } = this.#attached;
    const { x, y, zoom: before } = panZoom.getViewport();
    const zoom = clamp(before * factor, MIN_ZOOM, MAX_ZOOM);
    const around = (centre: number, offset: number): number => centre - ((centre - offset) * zoom) / before;
    const viewport = { x: around(frame.clientWidth / 2, x) - dx, y: around(frame.clientHeight / 2, y) - dy, zoom };
    this.#move(viewport);
    this.#save(viewport);
  }

  #move(viewport: Viewport, duration = 0): void {
    void this.#attached?.panZoom.setViewport(viewport, { duration, interpolate: 'linear' });
  }

  #save(viewport: Viewport): void {
    this.#view = formatView(viewport);
    clearTimeout(this.#saving);
    this.#saving = window.setTimeout(() => setParameters({ view: this.#view }), SAVE_DELAY_MS);
  }
}
