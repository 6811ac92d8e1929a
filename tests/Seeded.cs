using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>
/// Checks a property on the same cases in every run. CsCheck's own <c>seed</c> fixes only the first case. A failure names its seed: to
/// shrink it, pass that to CsCheck's <c>Sample</c>.
/// </summary>
internal static class Seeded
{
    private const int Usual = 100;

    public static void SampleSeeded<T>(this Gen<T> cases, Action<T> property, int iter = Usual)
    {
        foreach (var seed in Seeds(iter))
            cases.Sample(property, seed: seed, iter: 1, threads: 1);
    }

    public static void SampleSeeded<T>(this Gen<T> cases, Func<T, bool> holds) => cases.SampleSeeded(one => Assert.True(holds(one)));

    public static void SampleSeeded<T1, T2>(this Gen<(T1, T2)> cases, Func<T1, T2, bool> holds) =>
        cases.SampleSeeded(one => Assert.True(holds(one.Item1, one.Item2)));

    public static void SampleSeeded<T1, T2>(this Gen<(T1, T2)> cases, Action<T1, T2> property, int iter = Usual) =>
        cases.SampleSeeded(one => property(one.Item1, one.Item2), iter);

    public static void SampleSeeded<T1, T2, T3, T4>(this Gen<(T1, T2, T3, T4)> cases, Action<T1, T2, T3, T4> property) =>
        cases.SampleSeeded(one => property(one.Item1, one.Item2, one.Item3, one.Item4));

    public static async Task SampleSeededAsync<T>(this Gen<T> cases, Func<T, Task> property, int iter)
    {
        foreach (var seed in Seeds(iter))
            await cases.SampleAsync(property, seed: seed, iter: 1, threads: 1);
    }

    private static IEnumerable<string> Seeds(int count)
    {
        var random = new PCG(stream: 1, seed: 1);
        return Enumerable.Range(0, count).Select(_ => new PCG(stream: 1, random.Next64()).ToString());
    }
}
