<!-- The drawn signs of the window. Always beside words or in a named button, so hidden
     from screen readers. -->
<script lang="ts" module>
  const shapes = {
    attach: "m15.5 9.5-5.6 5.6a3.6 3.6 0 0 1-5.1-5.1l6-6a2.4 2.4 0 0 1 3.4 3.4l-6 6a1.2 1.2 0 0 1-1.7-1.7L12 6.2",
    bell: "M10 3.5a4 4 0 0 0-4 4c0 3.5-1.5 4.5-1.5 5.5h11c0-1-1.5-2-1.5-5.5a4 4 0 0 0-4-4ZM8.5 16h3",
    back: "M12 4.5 6.5 10l5.5 5.5",
    check: "m4.5 10.5 3.5 3.5 7.5-8",
    clock: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 3.5V10l2.5 1.5",
    close: "m5.5 5.5 9 9m0-9-9 9",
    computer: "M3 4.5h14v9H3Zm7 9v3m-3 0h6",
    copy: "M7 7V4.5h8.5V13H13M4.5 7H13v8.5H4.5Z",
    delivered: "m1.5 10.5 3.5 3.5 7.5-8M10.2 13.2l.8.8 7.5-8",
    down: "M10 4v12m-5-5 5 5 5-5",
    download: "M10 3.5v9M6 9l4 4 4-4M4.5 16.5h11",
    emoji: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14ZM7 11.8c1.4 2 4.6 2 6 0M7.6 7.8v.7m4.8-.7v.7",
    expand: "m6 8.5 4 4 4-4",
    failed: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 3.5v4m0 2.6v.4",
    file: "M5 3h6.5L15 6.5V17H5Zm6 0v4h4",
    flag: "M5 17V3.5m0 .5c3-1.5 5 1.5 8.5 0v7c-3.5 1.5-5.5-1.5-8.5 0",
    folder: "M3 4.5h5l1.5 2H17v9H3Z",
    forward: "m8 4.5 5.5 5.5-5.5 5.5",
    history: "M3.5 10a6.5 6.5 0 1 1 2 4.7M3.5 17v-3h3M10 6.5V10l2.5 1.5",
    info: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 6v4.5m0-7.4v.4",
    kept: "M4.5 5h11v8h-11ZM2.5 15.5h15",
    leave: "M8 4H4.5v12H8m4-9 3 3-3 3m3-3H8",
    link: "M8.5 11.5a3 3 0 0 0 4.3 0l2.8-2.8a3 3 0 0 0-4.3-4.3l-.9.9M11.5 8.5a3 3 0 0 0-4.3 0l-2.8 2.8a3 3 0 0 0 4.3 4.3l.9-.9",
    lock: "M5.5 9h9v7h-9Zm2 0V6.5a2.5 2.5 0 0 1 5 0V9M10 12v1.5",
    more: "M4.5 9.4a.6.6 0 1 0 0 1.2a.6.6 0 0 0 0-1.2Zm5.5 0a.6.6 0 1 0 0 1.2a.6.6 0 0 0 0-1.2Zm5.5 0a.6.6 0 1 0 0 1.2a.6.6 0 0 0 0-1.2Z",
    muted: "M6.3 6a4 4 0 0 0-.3 1.5c0 3.5-1.5 4.5-1.5 5.5H13m2.4-.4c-.4-.9-1.4-2-1.4-5.1a4 4 0 0 0-5.7-3.6M8.5 16h3M3.5 3.5l13 13",
    onRelay: "m4.5 10.5 3.5 3.5 7.5-8",
    open: "M8.5 4.5h-4v11h11v-4M11.5 3.5h5v5m0-5-7 7",
    pair: "M3.5 3.5h5v5h-5Zm8 0h5v5h-5Zm-8 8h5v5h-5ZM12 14.3h5m-2.5-2.5v5",
    pause: "M7.5 5v10m5-10v10",
    people: "M7.5 9.5a2.75 2.75 0 1 0 0-5.5a2.75 2.75 0 0 0 0 5.5ZM2.5 16c.2-2.7 2.3-4.2 5-4.2s4.8 1.5 5 4.2m.3-6.5a2.5 2.5 0 1 0-.3-5m1.7 7.7c1.9.3 3.1 1.6 3.3 3.8",
    phone: "M6.5 3h7a1 1 0 0 1 1 1v12a1 1 0 0 1-1 1h-7a1 1 0 0 1-1-1V4a1 1 0 0 1 1-1Zm2.5 11.5h2",
    picture: "M3.5 4.5h13v11h-13Zm0 8.5 3.5-3.5 3 3 2.5-2.5 4 4M12.8 7.6h.01",
    play: "M7 4.5v11l8.5-5.5Z",
    plus: "M10 4v12m-6-6h12",
    pen: "m4.5 15.5.5-3 8-8 2.5 2.5-8 8Zm7.5-10 2.5 2.5",
    read: "M2 10c2-3.5 4.7-5.2 8-5.2s6 1.7 8 5.2c-2 3.5-4.7 5.2-8 5.2S4 13.5 2 10Zm8-2a2 2 0 1 0 0 4a2 2 0 0 0 0-4Z",
    relay: "M10 10.5v6m-3 0h6M10 10.5a1.5 1.5 0 1 0 0-3a1.5 1.5 0 0 0 0 3Zm-3.5 2.2a5 5 0 0 1 0-7.4m7 0a5 5 0 0 1 0 7.4M4.2 15a8.2 8.2 0 0 1 0-12m11.6 0a8.2 8.2 0 0 1 0 12",
    reply: "M8 4.5 3.5 9 8 13.5M3.5 9H11c3.5 0 5.5 2.2 5.5 6.5",
    retry: "M4 10a6 6 0 0 1 10.5-4M16 10a6 6 0 0 1-10.5 4M15 2.5V6h-3.5M5 17.5V14h3.5",
    saveAs: "M4 4h9.5L16 6.5V16H4Zm3 0v3.5h5V4M7 16v-5h6v5",
    search: "M8.75 14a5.25 5.25 0 1 0 0-10.5a5.25 5.25 0 0 0 0 10.5Zm3.8-1.45 4 4",
    settings: "M4 6h7m4 0h1M4 14h1m4 0h7M15 6a2 2 0 1 1-4 0a2 2 0 0 1 4 0ZM9 14a2 2 0 1 1-4 0a2 2 0 0 1 4 0Z",
    send: "M10 16V4.5M5 9.5l5-5 5 5",
    sending: "M3.5 10h12m-4.5-4.5 4.5 4.5-4.5 4.5",
    skipped: "M6 10h8",
    swap: "M4 7h11m-3-3 3 3-3 3M16 13H5m3 3-3-3 3-3",
    timer: "M10 5a6 6 0 1 0 0 12a6 6 0 0 0 0-12Zm0 6V8M8 2.5h4m2.5 4 1-1",
    trash: "M4 6h12M8 6V4h4v2m-6.5 0 .75 10.5h7.5L14.5 6M8.5 9v5m3-5v5",
    waiting: "M10 3a7 7 0 1 0 0 14a7 7 0 0 0 0-14Zm0 3.5V10l2.5 1.5",
  } as const;

  export type IconName = keyof typeof shapes;

  /** These point along the line of text, whichever way that runs. */
  const directed: IconName[] = ["back", "forward", "leave", "reply", "sending"];
</script>

<script lang="ts">
  interface Props {
    name: IconName;
    size?: "small" | "normal";
  }
  const { name, size = "normal" }: Props = $props();
</script>

<svg viewBox="0 0 20 20" class={[size, { directed: directed.includes(name) }]} aria-hidden="true" focusable="false">
  <path d={shapes[name]} />
</svg>

<style>
  svg {
    flex: none;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  :global([dir="rtl"]) .directed {
    scale: -1 1;
  }

  .normal {
    width: 1.25rem;
    height: 1.25rem;
  }

  .small {
    width: 1rem;
    height: 1rem;
    stroke-width: 1.75;
  }
</style>
