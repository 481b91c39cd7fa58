<!-- Words for a mark, shown while its parent is hovered or has the keyboard focus. They are placed
     above the nearest positioned ancestor, and screen readers always get them. -->
<script lang="ts">
  interface Props {
    text: string;
  }
  const { text }: Props = $props();
</script>

<span class="tip" data-testid="tip">{text}</span>

<style>
  .tip {
    position: absolute;
    bottom: calc(100% + 0.125rem);
    inset-inline-start: 0;
    z-index: 2;
    width: 1px;
    height: 1px;
    overflow: hidden;
    clip-path: inset(50%);
    font-size: 0.8125rem;
    font-weight: 450;
    line-height: 1.35;
    text-align: start;
    white-space: nowrap;
    pointer-events: none;
    -webkit-user-select: none;
    user-select: none;
  }

  :global(.own) .tip {
    inset-inline: auto 0;
  }

  :global(:is(:hover, .keyboard :focus)) > .tip {
    width: max-content;
    max-width: min(18rem, 75vw);
    height: auto;
    padding: 0.25rem 0.5rem;
    border: 1px solid transparent;
    border-radius: 0.375rem;
    clip-path: none;
    background: var(--ink);
    color: var(--paper);
    white-space: normal;
  }

  @media (forced-colors: active) {
    :global(:is(:hover, .keyboard :focus)) > .tip {
      background: Canvas;
      color: CanvasText;
    }
  }
</style>
