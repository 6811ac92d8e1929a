using Xunit;

namespace Akka.Consensus.Tests.Structure;

public sealed class LayersSpec
{
    private static readonly Layers House = new("House", [""], ["Cellar"], ["Kitchen", "Hall"], ["Attic"]);
    private static readonly Layers WithApi = new("House", ["Cellar"], ["Hall"], ["Attic"]);

    [Fact]
    public void Arrows_that_go_down_should_be_right() =>
        Assert.Empty(House.Judge(Arrows("Attic.Roof Hall.Door", "Attic.Roof .Brick", "Hall.Door Cellar.Wall", "Hall.Door Hall.Floor")));

    [Fact]
    public void An_arrow_that_goes_up_should_be_told_with_both_types()
    {
        var problem = Assert.Single(House.Judge(Arrows("Attic.Roof Cellar.Wall", "Cellar.Wall Attic.Roof")));

        Assert.StartsWith("Cellar must not refer to Attic", problem, StringComparison.Ordinal);
        Assert.Contains("Cellar.Wall -> Attic.Roof", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Folders_side_by_side_should_not_know_one_another() =>
        Assert.StartsWith("Kitchen must not refer to Hall", Assert.Single(House.Judge(Arrows("Kitchen.Oven Hall.Door"))),
            StringComparison.Ordinal);

    [Fact]
    public void A_folder_without_a_place_should_be_told() =>
        Assert.StartsWith("House.Garden has no place", Assert.Single(House.Judge(Arrows("Garden.Tree Hall.Door"))),
            StringComparison.Ordinal);

    [Fact]
    public void A_known_exception_should_be_allowed_while_it_is_there()
    {
        Assert.Empty(House.Judge(Arrows("Cellar.Wall Attic.Roof"), ("Cellar", "Attic")));
        Assert.StartsWith("Cellar refers to Attic no more",
            Assert.Single(House.Judge(Arrows("Attic.Roof Cellar.Wall"), ("Cellar", "Attic"))),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_type_of_the_API_should_count_as_part_of_the_highest_folder_that_it_refers_to()
    {
        // Key depends on Door, and Door on Hall.
        string[] api = [".Key .Door", ".Door Hall.Frame", ".Door Cellar.Wall"];

        Assert.Empty(WithApi.Judge(Arrows([.. api, "Hall.Frame .Door", "Attic.Roof .Key", "Cellar.Wall .Brick"])));
        Assert.Contains("Cellar.Wall -> Key (which refers to Hall)", Assert.Single(WithApi.Judge(Arrows([.. api, "Cellar.Wall .Key"]))),
            StringComparison.Ordinal);
    }

    private static HashSet<Arrow> Arrows(params string[] arrows) =>
        [.. arrows.Select(arrow => arrow.Split(' ')).Select(ends => new Arrow(Type(ends[0]), Type(ends[1])))];

    private static TypeName Type(string name) =>
        name.Split('.') is ["", var own] ? new("House", own) : new("House." + name.Split('.')[0], name.Split('.')[1]);
}
