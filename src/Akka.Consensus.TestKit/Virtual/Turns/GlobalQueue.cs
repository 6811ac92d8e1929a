using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Takes an item back out of the thread pool's global queue, before any worker can dequeue it. Not thread-safe.</summary>
/// <remarks>
/// The queue is a chain of segments. <see cref="Hold"/> appends one with a slot that looks as if an enqueue were still writing it.
/// Workers spin at such a slot, so whatever is queued behind it stays there until <see cref="Release"/>. Enqueues continue meanwhile.
/// </remarks>
internal sealed class GlobalQueue
{
    private const BindingFlags OwnMembers = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    // A power of two. The queue appends larger segments when this one is full.
    private const int SegmentLength = 8;

    // The index of the slot at which workers spin.
    private const int Barrier = 1;

    private static readonly IThreadPoolWorkItem Nothing = new EmptyItem();

    private readonly FieldInfo _tail = typeof(ConcurrentQueue<object>).Field("_tail");
    private readonly object _queue;
    private readonly object _segmentLock;
    private readonly MethodInfo _enqueue;
    private readonly MethodInfo _freeze;
    private readonly FieldInfo _next;
    private readonly FieldInfo _slots;
    private object? _held;

    public GlobalQueue()
    {
        var pool = typeof(ThreadPool).Field("s_workQueue").GetValue(null)!;
        _queue = (ConcurrentQueue<object>)pool.GetType().Field("workItems").GetValue(pool)!;
        _segmentLock = _queue.GetType().Field("_crossSegmentLock").GetValue(_queue)!;
        if (_segmentLock is Lock)
            throw new MissingMemberException(nameof(ConcurrentQueue<>), nameof(Monitor));
        var segment = _tail.FieldType;
        (_enqueue, _freeze) = (segment.Method("TryEnqueue"), segment.Method("EnsureFrozenForEnqueues"));
        (_next, _slots) = (segment.Field("_nextSegment"), segment.Field("_slots"));
        if (!FieldsOf(_slots.FieldType.GetElementType()!).SequenceEqual(FieldsOf(typeof(Slot))))
            throw new MissingMemberException(segment.Name, nameof(Slot));

        static IEnumerable<(string, Type)> FieldsOf(Type type) =>
            type.GetFields(OwnMembers).Select(field => (field.Name, field.FieldType));
    }

    /// <summary>No worker gets an item that is queued from now on.</summary>
    /// <param name="releaser">The last item that a worker gets before that.</param>
    public void Hold(IThreadPoolWorkItem releaser)
    {
        _held = Activator.CreateInstance(_tail.FieldType, OwnMembers, null, [SegmentLength], null)!;
        _enqueue.Invoke(_held, [releaser]);
        _enqueue.Invoke(_held, [Nothing]);
        SlotsOf(_held)[Barrier].SequenceNumber = Barrier;
        lock (_segmentLock)
        {
            var last = _tail.GetValue(_queue);
            _freeze.Invoke(last, null);
            _next.SetValue(last, _held);
            _tail.SetValue(_queue, _held);
        }
    }

    /// <summary>Removes the item with a hash code that was queued since <see cref="Hold"/>; null if there is none.</summary>
    public object? Take(long hashCode)
    {
        for (var segment = _held; segment is not null; segment = _next.GetValue(segment))
        {
            var slots = SlotsOf(segment);
            for (var i = 0; i < slots.Length; i++)
            {
                // The enqueue has ended when the slot has this number.
                if (Volatile.Read(ref slots[i].SequenceNumber) == i + 1 && slots[i].Item?.GetHashCode() == hashCode)
                    return Interlocked.Exchange(ref slots[i].Item, Nothing);
            }
        }

        return null;
    }

    /// <summary>Lets the workers continue. The enqueue that has followed <see cref="Hold"/> has requested one.</summary>
    public void Release()
    {
        Volatile.Write(ref SlotsOf(_held!)[Barrier].SequenceNumber, Barrier + 1);
        _held = null;
    }

    private Slot[] SlotsOf(object segment) => Unsafe.As<Slot[]>(_slots.GetValue(segment)!);

    /// <summary>Has the fields of the runtime's slot, and so its layout. Reflection cannot write one field of an array's element.</summary>
    [StructLayout(LayoutKind.Auto)]
    private struct Slot
    {
        public object? Item;
        public int SequenceNumber;
    }

    private sealed class EmptyItem : IThreadPoolWorkItem
    {
        public void Execute()
        {
        }
    }
}
